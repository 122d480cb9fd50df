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
const OF_THE_DEMO = { season: "2024", unit: "PA", cluster: "CUM-06" };
const INTRODUCTION = `An act is a POST, a question a GET. Texts for officials are Vietnamese.

On the demo, run \`.venv/bin/thidua token p-pa\` and paste the token under **Authorize**, as **bearer**.
That person acts as \`PA:MEMBER\`. The questions under **Ask** are filled in for the demo: press **Execute**.`;

const spec = await (await fetch("/openapi.json")).json();
const order = Object.values(MAIN).flatMap(Object.keys);
for (const operation of Object.values(spec.paths).flatMap(Object.values)) {
  const tag = Object.keys(MAIN).find((name) => operation.operationId in MAIN[name]);
  if (!tag) continue;
  Object.assign(operation, { tags: [tag], summary: MAIN[tag][operation.operationId] });
  for (const parameter of operation.parameters) {
    if (tag === "Ask" && parameter.in === "path") parameter.example = OF_THE_DEMO[parameter.name];
  }
}
spec.tags = Object.keys(MAIN).map((name) => ({ name }));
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
