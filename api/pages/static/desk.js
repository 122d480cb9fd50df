// What the desk's pages do besides working by their buttons: keep a draft while somebody types, change the rows of a
// list in place, rest a button after a click, and show only the acts that match. All of it also works without this.

const folded = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").replace(/đ/gi, "d").toLowerCase();

const isBox = (field) => field.type === "checkbox" || field.type === "radio";
const valueOf = (field) => (isBox(field) ? field.checked : field.value);
// The fields that hold what was typed: not files, and not what the form says about itself and its place.
const fieldsIn = (root) =>
  [...root.querySelectorAll("input:not([type=file]), select, textarea")].filter((f) => /^(?!_|o\.)./.test(f.name));

const readIn = (upload) => upload.querySelector("[data-line]")?.dataset.line ?? "";
const lineOf = (upload) => upload.closest(".paper-line")?.querySelector("[name$='.printed']");
// Puts what was read from a new file into its document's line, unless somebody has typed something else there.
const fillLine = (old, fresh) => {
  const was = readIn(old), now = readIn(fresh), line = lineOf(fresh);
  if (line && was !== now && ["", was].includes(line.value)) line.value = now;
};

for (const form of document.querySelectorAll("form[data-draft]")) {
  let waiting = 0, sending = Promise.resolve(), underWay = 0;

  // Posts the form under one of its buttons and returns the page that comes back.
  const post = async (button) => {
    const body = new FormData(form), sent = new Map(fieldsIn(form).map((field) => [field, valueOf(field)]));
    body.set("_do", button);
    const answer = await fetch(form.action, { method: "POST", body });
    if (!answer.ok || answer.url.includes("/sign-in")) throw new Error(answer.status);
    if (answer.url.endsWith("/receipt")) return location.assign(answer.url); // it was recorded as it stands here
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    if (!page.getElementById("_form")) throw new Error("no form came back");
    history.replaceState(null, "", answer.url.split("#")[0]); // so that a reload opens the draft
    if (button === "save") takeOver(page, sent);
    // A list from a draft that was merged with the ledger does not fit the rest of this page.
    else if (page.querySelector("[name=_opened]")?.value !== form.elements._opened?.value) location.reload();
    // Each warning in the bar links to its notice. These are read first: `swap` takes them out of that page.
    for (const part of document.querySelectorAll("[data-warns]")) part.hidden = !page.querySelector(`${part.firstChild.hash} *`);
    swap(page.querySelectorAll("[data-live]"));
    document.querySelectorAll("[data-unsaved]").forEach((part) => (part.hidden = true));
    return page;
  };
  // A part in which somebody works stays as it is. A field for a file comes back empty, with the name of the file that
  // was kept: otherwise every save would send it again.
  const swap = (parts) => {
    for (const fresh of parts) {
      const old = document.getElementById(fresh.id);
      const busy = old?.contains(document.activeElement);
      if (!old || (busy && fresh.dataset.live !== "always")) continue;
      old.replaceWith(fresh);
      fillLine(old, fresh);
      if (busy) fresh.querySelector("input:not([type=hidden])").focus();
    }
  };
  // Shows what others typed in a shared form meanwhile; `sent` is what this page had when it was saved. Either all of it
  // is taken over or nothing: what the page has seen is one number, and by it the server tells whose text replaces whose.
  const takeOver = (page, sent) => {
    const seen = page.querySelector("[name=_seen]");
    if (!seen) return;
    // After a change of criteria or members, a field of the same name may stand on another line there.
    const lines = (root) => [...root.querySelectorAll(".sheet th[scope=row], input[type=hidden][name$='.dispute']")]
      .map((line) => line.value ?? line.textContent).join("\n");
    if (lines(document) !== lines(page)) return;
    const names = (fields) => fields.map((field) => field.name).join(" ");
    const typedSince = (field) => valueOf(field) !== sent.get(field);
    const lists = [...form.querySelectorAll(".rows")]
      .map((list) => [list, page.getElementById(list.id)])
      .filter(([list, fresh]) => fresh && names(fieldsIn(list)) !== names(fieldsIn(fresh)));
    if (lists.some(([list]) => list.contains(document.activeElement) || fieldsIn(list).some(typedSince))) return;
    const rest = (root, at) => fieldsIn(root).filter((field) => !lists.some((pair) => pair[at].contains(field)));
    const ours = rest(form, 0), theirs = rest(page.querySelector("form[data-draft]"), 1);
    if (names(ours) !== names(theirs)) return;
    const differs = (field, n) => valueOf(theirs[n]) !== sent.get(field);
    if (ours.some((field, n) => typedSince(field) && differs(field, n))) return;
    ours.forEach((field, n) => {
      if (differs(field, n)) field[isBox(field) ? "checked" : "value"] = valueOf(theirs[n]);
    });
    lists.forEach(([list, fresh]) => list.replaceWith(fresh));
    for (const name of ["_seen", "_opened", "_shown"]) form.elements[name].value = page.querySelector(`[name=${name}]`).value;
  };
  const unsaved = () => document.querySelectorAll("[data-unsaved]").forEach((part) => (part.hidden = false));
  const inTurn = (work) => {
    underWay += 1;
    return (sending = sending.then(work).then(() => true).catch(unsaved).finally(() => (underWay -= 1)));
  };
  const save = () => {
    clearTimeout(waiting);
    waiting = 0;
    return inTurn(() => post("save"));
  };

  form.addEventListener("input", ({ target }) => {
    clearTimeout(waiting);
    waiting = setTimeout(save, target.type === "file" ? 300 : 1500); // a file fills in its line
  });

  // A link followed right after typing waits for the save.
  document.addEventListener("click", async (event) => {
    const link = event.target.closest("a[href]");
    if (!waiting || !link || link.target || event.ctrlKey || event.metaKey || event.shiftKey) return;
    if (link.getAttribute("href").startsWith("#")) return;
    event.preventDefault();
    if (await save()) location.assign(link.href);
  });

  // In a table Enter goes to the same field one row down, as in a spreadsheet, and with Shift one row up.
  form.addEventListener("keydown", (event) => {
    const cell = event.key === "Enter" && event.target.matches("input") && event.target.closest(".sheet td");
    if (!cell || event.target.closest(".rows")) return;
    event.preventDefault();
    const column = [...form.querySelectorAll(`.sheet td.${cell.classList[cell.classList.length - 1]}`)]
      .map((one) => one.querySelector("input:not([type=hidden])"))
      .filter(Boolean);
    column[column.indexOf(event.target) + (event.shiftKey ? -1 : 1)]?.select();
  });

  form.addEventListener("submit", (event) => {
    const asked = event.submitter?.value ?? "";
    if (asked === "save") {
      event.preventDefault();
      return save();
    }
    clearTimeout(waiting);
    waiting = 0;
    const list = /^(add|drop):/.test(asked) && document.getElementById(event.submitter.closest(".rows")?.id);
    if (list) {
      event.preventDefault();
      const before = new Set([...list.querySelectorAll("[name]")].map((field) => field.name));
      inTurn(async () => {
        const fresh = (await post(asked)).getElementById(list.id);
        document.getElementById(list.id).replaceWith(fresh);
        const fields = [...fresh.querySelectorAll("input:not([type=hidden], [type=file]), select, textarea")];
        (fields.find((field) => !before.has(field.name)) ?? fresh).focus();
      });
      return;
    }
    // A save that is under way names the draft. Sent before that, the form would become a second one.
    if (underWay) {
      event.preventDefault();
      const { name, value } = event.submitter ?? {}; // the save may replace the button
      const button = () => [...form.elements].findLast((one) => one.type === "submit" && one.name === name && one.value === value);
      return sending.then(() => form.requestSubmit(button()));
    }
    // A file that is taken away or replaced takes along the line that was read from it.
    for (const part of form.querySelectorAll(".upload")) {
      const line = lineOf(part), goes = part.contains(event.submitter) || part.querySelector("[type=file]")?.value;
      if (goes && line?.value === readIn(part)) line.value = "";
    }
    if (form.dataset.sent) return event.preventDefault(); // a double click; the server would bear it too
    form.dataset.sent = "1";
    setTimeout(() => delete form.dataset.sent, 3000);
  });
}

for (const field of document.querySelectorAll("[data-filter]")) {
  const list = document.getElementById(field.dataset.filter);
  field.addEventListener("input", () => {
    const words = folded(field.value).split(/\s+/);
    let found = 0;
    for (const section of list.querySelectorAll("section")) {
      let here = 0;
      for (const item of section.querySelectorAll("li")) {
        const text = folded(`${item.textContent} ${item.dataset.heading}`);
        item.hidden = field.value.trim() ? !words.every((word) => text.includes(word)) : "rest" in item.dataset;
        here += !item.hidden;
      }
      section.hidden = !here;
      found += here;
    }
    for (const fold of list.querySelectorAll("[data-folded]")) fold.open = Boolean(field.value.trim());
    document.getElementById("found").textContent = field.value.trim() ? `Có ${found} việc.` : "";
  });
}

// Buttons that copy a part of the page as text; without a script people mark it themselves.
for (const button of document.querySelectorAll("[data-copy]")) {
  button.hidden = false;
  button.addEventListener("click", async () => {
    const part = document.getElementById(button.dataset.copy);
    getSelection().selectAllChildren(part);
    if (!document.execCommand("copy")) await navigator.clipboard.writeText(part.innerText);
    button.textContent = "Đã chép";
  });
}

// A field for a file shows the browser's text only when that is a file's name (ledger.css).
document.documentElement.dataset.files = "";
document.addEventListener("change", ({ target }) => {
  if (target.type === "file") target.toggleAttribute("data-chosen", target.files.length > 0);
});
