import { getScrollOffset, onContentUpdated, useData } from "vitepress";
import DefaultTheme from "vitepress/theme-without-fonts";
import { watch } from "vue";
import "../terms.js";
import "./style.css";

let diagramCount = 0;

async function drawDiagrams(isDark) {
  for (const diagram of document.querySelectorAll(".diagram")) {
    const { default: mermaid } = await import("mermaid");
    mermaid.initialize({ startOnLoad: false, theme: isDark ? "dark" : "default" });
    const { svg } = await mermaid.render(`diagram-${diagramCount++}`, decodeURIComponent(diagram.dataset.source));
    diagram.innerHTML = svg;
  }
}

/** A diagram pushes down the text below it, after the browser has scrolled to the heading that the URL names. */
function scrollToHeadingAgain() {
  const heading = document.getElementById(decodeURIComponent(location.hash.slice(1)));
  if (heading && document.querySelector(".diagram")) {
    scrollBy(0, heading.getBoundingClientRect().top - getScrollOffset());
  }
}

export default {
  extends: DefaultTheme,
  setup() {
    const { isDark } = useData();
    onContentUpdated(() => drawDiagrams(isDark.value).then(scrollToHeadingAgain));
    watch(isDark, drawDiagrams);
  },
};
