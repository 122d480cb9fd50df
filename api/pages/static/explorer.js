// Shows /openapi.json with the main operations first. They are regrouped here and not in the
// description, because generated clients name their modules after its tags.

const MAIN = {
  "Ask": {
    "explanation": "Why a score is what it is",
    "scorecard": "A unit's scores",
    "eligibility": "Which awards a unit may get",
    "standings": "A cluster's ranking",
    "events": "The journal",
    "feed": "A reporting feed",
  },
  "Record": {
    "scorecard.submit": "A unit scores itself",
    "scorecard.adjust": "The head adjusts a score",
    "reprimand.forward": "The office sends reprimands",
    "party-rating.record": "A party rating arrives",
    "dispute.raise": "A unit disagrees",
    "dispute.decide": "The council decides",
    "award.decide": "An award is granted",
  },
};
const ASKED = { season: "2024", unit: "PA", cluster: "CUM-06", criterion: "I.3", limit: 5 };
const RAISED = { season: "NAM-NAY", cluster: "CUM-06", "acting-as": "PA:MEMBER", "idempotency-key": "try-1" };
const DISAGREEMENT = { code: "TRY-1", kind: "SCORE", unit: "PA", criterion: "I.8", claimed: "43", reason: "A trial." };
const INTRODUCTION = `An act is a POST, a question a GET. Texts for officials are Vietnamese.

On the demo, run \`.venv/bin/thidua token p-pa\` and paste the token under **Authorize**, as **bearer**.
The questions under **Ask** and the act **A unit disagrees** are filled in for that person: press **Execute**.

For other acts take the open season \`NAM-NAY\`, whose regulation and thresholds are invented, and a token and \`acting-as\` of: \`p-pc\` as \`PC:HEAD\`,
\`p-van-phong\` as \`VP:OFFICE\`, \`p-ban-to-chuc\` as \`BTC:PARTY_ORG_COMMITTEE\`, \`p-hoi-dong\` as \`HDTDKT:COUNCIL\`,
or \`p-quan\` as \`UBNDQ:DISTRICT\`. Their sample bodies are numbered steps that work on a new ledger; on the demo, change the codes.`;

// Swagger UI takes many seconds for each step in a description of this size if that is OpenAPI 3.1.
function inOpenApi30(key, node) {
  if (key === "openapi") return "3.0.3";
  if (!node || typeof node !== "object" || Array.isArray(node) || key === "properties") return node;
  if (node.in && node.schema?.anyOf) return { ...node, schema: { type: "string" } }; // as_of: a number or a day
  const { anyOf, examples, const: only, ...schema } = node;
  if (examples) Object.assign(schema, Array.isArray(examples) ? { example: examples[0] } : { examples });
  if (only !== undefined) schema.enum = [only];
  if (!anyOf) return schema;
  const others = anyOf.filter((one) => one.type !== "null");
  return { ...(others.length > 1 ? { anyOf: others } : others[0]), ...schema, nullable: others.length < anyOf.length };
}

const spec = JSON.parse(await (await fetch("/openapi.json")).text(), inOpenApi30);
const order = Object.values(MAIN).flatMap(Object.keys);
for (const operation of Object.values(spec.paths).flatMap(Object.values)) {
  const tag = Object.keys(MAIN).find((name) => operation.operationId in MAIN[name]);
  if (!tag) continue;
  Object.assign(operation, { tags: [tag], summary: MAIN[tag][operation.operationId] });
  const raises = operation.operationId === "dispute.raise";
  if (raises) Object.assign(operation.requestBody.content["application/json"], { example: DISAGREEMENT, examples: undefined });
  for (const parameter of raises || tag === "Ask" ? operation.parameters : []) {
    parameter.example = (raises ? RAISED : ASKED)[parameter.name];
  }
}
const tags = Object.values(spec.paths).flatMap(Object.values).flatMap((operation) => operation.tags ?? []);
spec.tags = [...new Set([...Object.keys(MAIN), ...tags.sort()])].map((name) => ({ name }));
spec.info.description = INTRODUCTION;

const rank = (entry) => order.indexOf(entry.getIn(["operation", "operationId"]));
const explorer = SwaggerUIBundle({
  spec,
  dom_id: "#explorer",
  operationsSorter: (a, b) => rank(a) - rank(b),
  docExpansion: "none",
  defaultModelsExpandDepth: -1,
  tryItOutEnabled: true,
  validatorUrl: null,
});
for (const tag of Object.keys(MAIN)) explorer.layoutActions.show(["operations-tag", tag], true);
