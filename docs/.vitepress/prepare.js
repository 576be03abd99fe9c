// Checks the links of every page against the checkout, and copies the pages and their images into "pages".
import fs from "node:fs";
import path from "node:path";
import { INDEX, filesInDocs, headingsOf, inCheckout, indexEntries, pages, parse, read, resolve } from "./pages.js";

const problems = filesInDocs
  .filter((file) => file !== INDEX && !indexEntries.has(file))
  .map((file) => `${INDEX}: no bullet list links to ${file}, so the page would be missing from the sidebar`);

/** Returns why a link to the target is broken, or null if it works. */
function problemWith({ file, anchor }) {
  if (file.startsWith("..") || !fs.existsSync(inCheckout(file))) return `${file} is not in the checkout`;
  if (anchor && file.endsWith(".md") && !headingsOf(parse(file)).some((heading) => heading.anchor === anchor)) {
    return `${file} has no heading with this anchor`;
  }
  return null;
}

for (const [file, page] of pages) {
  const destination = path.join("pages", page);
  fs.mkdirSync(path.dirname(destination), { recursive: true });
  fs.writeFileSync(destination, read(file));
  for (const token of parse(file).flatMap((block) => block.children ?? [])) {
    const href = token.attrGet("href") ?? token.attrGet("src");
    if (href === null) continue;
    const target = resolve(file, href);
    const problem = target && problemWith(target);
    if (problem) {
      problems.push(`${file}: the link to ${href} is broken, because ${problem}`);
    } else if (token.type === "image" && target) {
      fs.cpSync(inCheckout(target.file), path.join("pages", "images", target.file));
    } else if (token.type === "image") {
      problems.push(`${file}: the image ${href} is not in the checkout, but the site must work without the internet`);
    }
  }
}

if (problems.length > 0) {
  console.error(problems.join("\n"));
  process.exit(1);
}
