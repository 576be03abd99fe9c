// A markdown-it plugin with which VitePress renders plain GitHub Markdown, instead of treating it as a Vue template.
import { apis, fileOf, headingsOf, pages, resolve } from "./pages.js";

const COMMENT = /<!--.*?-->/gs;
const START_OF_OTHER_TAG = /<(?!\/?(br|details|summary|kbd|sub|sup) ?\/?>)/g;
const LANGUAGES_WITHOUT_GRAMMAR = ["haproxy", "hocon"];

export function githubMarkdown(md) {
  md.core.ruler.before("anchor", "github", ({ tokens, env }) => {
    headingsOf(tokens).forEach(({ token, anchor }) => token.attrSet("id", anchor));
    tokens.filter((token) => token.type === "fence").forEach(keepOnlyLanguage);
    tokens.forEach((token) => rewriteLinks(token.children ?? [], fileOf(env.relativePath)));
  });

  // Vue would take a placeholder such as <NAME> for a component. Restore the standard rule that recognizes blocks of
  // HTML, and show each tag as text unless it only formats.
  const htmlBlock = new md.constructor().block.ruler.getRules("").find((rule) => rule.name === "html_block");
  md.block.ruler.at("html_block", htmlBlock, { alt: ["paragraph", "reference", "blockquote"] });
  md.renderer.rules.html_block = md.renderer.rules.html_inline = (tokens, i) =>
    tokens[i].content.replace(COMMENT, "").replace(START_OF_OTHER_TAG, "&lt;");

  // The theme draws the diagrams in the browser, in the colors of the current appearance.
  const renderCode = md.renderer.rules.fence;
  md.renderer.rules.fence = (tokens, i, ...rest) =>
    tokens[i].info === "mermaid"
      ? `<div class="diagram" data-source="${encodeURIComponent(tokens[i].content)}"></div>`
      : renderCode(tokens, i, ...rest);

  // The attribute v-pre keeps Vue from evaluating text such as {{ name }}.
  const render = md.render.bind(md);
  md.render = (source, env) => `<div v-pre>${render(source, env)}</div>`;
}

/** Removes the words after a code block's language, by which the tests find the block. */
function keepOnlyLanguage(fence) {
  const [language] = fence.info.split(" ");
  fence.info = LANGUAGES_WITHOUT_GRAMMAR.includes(language) ? "text" : language;
}

function rewriteLinks(tokens, from) {
  tokens.forEach((token, i) => {
    if (token.type === "image") token.attrSet("src", `/images/${resolve(from, token.attrGet("src")).file}`);
    if (token.type !== "link_open") return;

    const href = token.attrGet("href");
    const target = resolve(from, href);
    const fragment = target?.anchor ? `#${target.anchor}` : "";
    if (apis.some((api) => api.link === href)) {
      // The target attribute makes the browser load the page. VitePress would look for it among its own pages.
      token.attrSet("href", process.env.SITE_BASE + href.slice(1));
      token.attrSet("target", "_self");
    } else if (target && pages.has(target.file)) {
      token.attrSet("href", `/${pages.get(target.file)}${fragment}`);
    } else if (target && process.env.SITE_SOURCES) {
      token.attrSet("href", `${process.env.SITE_SOURCES}/${encodeURI(target.file)}${fragment}`);
    } else if (target) {
      // There is no repository to link to, so name the file in a tooltip.
      token.attrs = [["title", `${target.file} in the sources`]];
      token.tag = tokens.slice(i).find((other) => other.type === "link_close").tag = "span";
    }
  });
}
