// Configures VitePress's offline search, which uses MiniSearch, for questions in a reader's own words.
import path from "node:path";
import { fileOf, headingsOf, indexEntries, parse, textOf } from "./pages.js";
import "./terms.js";

/** Splits a page at its headings. The first section also gets the page's description from the index. */
function sectionsOf(file) {
  const tokens = parse(file);
  const headings = headingsOf(tokens);
  const titles = [];
  return headings.map(({ token, text, anchor }, i) => {
    titles.splice(Number(token.tag[1]) - 1, Infinity, text);
    const end = i + 1 < headings.length ? tokens.indexOf(headings[i + 1].token) : tokens.length;
    const body = tokens
      .slice(tokens.indexOf(token), end)
      .map((block) => (block.type === "fence" ? block.content : textOf(block.children ?? [])));
    if (i === 0) body.push(indexEntries.get(file)?.description ?? "");
    // The search dialog shows the titles as HTML.
    return { anchor, titles: titles.map((title) => title.replaceAll("<", "&lt;")), text: body.join(" ") };
  });
}

export const search = {
  provider: "local",
  options: {
    miniSearch: {
      _splitIntoSections: (copy) => sectionsOf(fileOf(path.relative("pages", copy))),
      options: { tokenize: (text) => globalThis.searchTerms(text) },
      searchOptions: {
        // The field "titles" holds the headings above a section. Its own heading counts twice, because it is also text.
        boost: { title: 1.2, titles: 1.5, text: 1 },
        // Only the last word can be incomplete, and only in a long word is a near match likely to be a typo.
        prefix: (term, i, terms) => i === terms.length - 1 && term.length > 2,
        fuzzy: (term) => (term.length > 5 ? 1 : false),
        // Rank the common guides before the reference and the guides for special cases. Pages that touch on every
        // subject come last, because they match most questions.
        boostDocument: (id, term, { title, titles }) => {
          if (/\/(changelog|contributing|architecture|releasing)\.html|\/#/.test(id)) return 0.4;
          if (/\/reference\/commands\.html/.test(id)) return 0.5;
          if (/\/reference\/|\/(identity|migration)\.html/.test(id)) return 0.7;
          // Several guides have a section such as "Upgrade". A reader who names no subject means the gateway.
          if (/\/production\.html/.test(id) && globalThis.searchTerms(title).join() === term) return 1.5;
          const isIntroduction = titles.length === 0;
          return isIntroduction ? 1.3 : 1;
        },
      },
    },
  },
};
