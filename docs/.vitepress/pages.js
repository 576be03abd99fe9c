// Reads the checkout's Markdown: which files are pages of the site, where their links lead, and how they are grouped.
// A "file" is a path relative to the root of the checkout, and a "page" is a path relative to the root of the site.
import fs from "node:fs";
import path from "node:path";
import GithubSlugger from "github-slugger";
import MarkdownIt from "markdown-it";

export const INDEX = "docs/README.md";

export const inCheckout = (file) => path.join(process.env.ROOT, file);

export const filesInDocs = fs
  .readdirSync(inCheckout("docs"), { recursive: true })
  .filter((name) => name.endsWith(".md") && !name.startsWith("."))
  .map((name) => `docs/${name}`);

/** Maps each Markdown file of the site to its page. */
export const pages = new Map([
  ...filesInDocs.map((file) => [file, path.relative("docs", file).replace(/README\.md$/, "index.md")]),
  ["docs/.vitepress/apis.md", "apis.md"],
  ["gateway-client/python/README.md", "guides/python.md"],
  ["gateway-client/cli/recipes/README.md", "reference/recipes.md"],
  ["CHANGELOG.md", "changelog.md"],
  ["CONTRIBUTING.md", "contributing.md"],
  ["SECURITY.md", "security-policy.md"],
]);

export const fileOf = (page) => [...pages.keys()].find((file) => pages.get(file) === page);

/** The references that other tools generate, which the Markdown links to by these absolute paths. */
export const apis = [
  { text: "Javadoc", link: "/api/java/index.html" },
  { text: "Python API", link: "/api/python/index.html" },
  { text: "Administration API (OpenAPI)", link: "/api/admin/index.html" },
];

const parser = new MarkdownIt({ html: true });

/** Returns a file's Markdown. The page on the commands continues with the reference that scripts/site has generated. */
export function read(file) {
  const text = fs.readFileSync(inCheckout(file), "utf8");
  return file === "docs/reference/commands.md" ? text + fs.readFileSync("commands.md", "utf8") : text;
}

export const parse = (file) => parser.parse(read(file), {});

export function textOf(inlineTokens) {
  const text = (token) => (["text", "code_inline"].includes(token.type) ? token.content : "");
  return inlineTokens.map((token) => (token.type === "softbreak" ? " " : text(token))).join("");
}

/** Returns the headings among the tokens, each with the anchor that GitHub gives it. */
export function headingsOf(tokens) {
  const slugger = new GithubSlugger();
  return tokens.flatMap((token, i) => {
    if (token.type !== "heading_open") return [];
    const text = textOf(tokens[i + 1].children);
    return [{ token, text, anchor: slugger.slug(text) }];
  });
}

/** Returns the file and the anchor that a link in the file `from` leads to, or null if it leaves the checkout. */
export function resolve(from, href) {
  if (/^[a-z][a-z\d+.-]*:/i.test(href) || apis.some((api) => api.link === href)) return null;
  const [target, anchor] = href.split("#").map(decodeURIComponent);
  // GitHub resolves an absolute path against the root of the repository.
  const directory = target.startsWith("/") ? "." : path.dirname(from);
  return { file: target ? path.join(directory, target) : from, anchor };
}

/** Returns the pages that the bullet lists of the index link to, each with its section and the text of its bullet. */
function readIndex() {
  const entries = new Map();
  const tokens = parse(INDEX);
  let section;
  let listDepth = 0;
  tokens.forEach((token, i) => {
    if (token.type === "heading_open" && token.tag === "h2") section = textOf(tokens[i + 1].children);
    if (token.type.startsWith("bullet_list_")) listDepth += token.nesting;
    if (token.type !== "inline" || listDepth === 0 || !section) return;

    for (const link of linksOf(token.children)) {
      const target = resolve(INDEX, link.href);
      if (target && pages.has(target.file) && !target.anchor && !entries.has(target.file)) {
        entries.set(target.file, { section, label: link.text, description: textOf(token.children) });
      }
    }
  });
  return entries;
}

function linksOf(inlineTokens) {
  return inlineTokens.flatMap((token, start) => {
    if (token.type !== "link_open") return [];
    const end = inlineTokens.findIndex((other, i) => i > start && other.type === "link_close");
    return [{ href: token.attrGet("href"), text: textOf(inlineTokens.slice(start, end)) }];
  });
}

export const indexEntries = readIndex();

/** Returns the index's sections as a sidebar. Pages outside docs/ that the index does not list come last. */
export function sidebar() {
  const unlisted = [...pages.keys()]
    .filter((file) => file !== INDEX && !indexEntries.has(file))
    .map((file) => [file, { section: "More", label: headingsOf(parse(file))[0].text }]);

  const groups = new Map();
  for (const [file, { section, label }] of [...indexEntries, ...unlisted]) {
    if (!groups.has(section)) groups.set(section, { text: section, collapsed: false, items: [] });
    // A label is in lowercase if its link is in the middle of a sentence. The name "etcd" is never capitalized.
    const text = label.replace(/^(?!etcd)[a-z]/, (letter) => letter.toUpperCase());
    groups.get(section).items.push({ text, link: `/${pages.get(file)}` });
  }
  return [...groups.values()];
}
