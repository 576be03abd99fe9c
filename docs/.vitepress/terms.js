// Reduces the words of a page or a query to the same search terms. Both the build and the browser use it.
import { stemmer } from "stemmer";

const STOP_WORDS = new Set(
  `a about after am an and any are as at be been between but by can could did do does for from get had happen
  happens has have how i if in into is it its many me much must my need of on or our rollcall s should so t than
  that the their them then there these they this to us use using want was we were what when where which who why
  will with would you your`.split(/\s+/),
);

// The stemmer relates neither irregular forms, nor the spellings of a compound, nor the usual names of one thing.
const VARIANTS = [
  [/\bback(s|ed|ing)? up\b/g, "backup"],
  [/\bset(s|ting)? up\b|\bsetup\b/g, "install"],
  [/\b(sign|log)(s|ed|ged|ing|ging)?[ -]?in\b/g, "signin"],
  [/\bforgot(ten)?\b/g, "forget"],
  [/\b(lost|loss)\b/g, "lose"],
  [/\badministrators?\b/g, "admin"],
  [/\bcertificate authorit(y|ies)\b/g, "ca"],
  [/\bcerts?\b/g, "certificate"],
  [/\bconfigs?\b/g, "configuration"],
  [/\bk8s\b/g, "kubernetes"],
  [/\b(pytorch|torchrun)\b/g, "torch $1"],
  [/\bquorum\b/g, "majority"],
  [/\b(sso|single sign-on|openid connect)\b/g, "oidc"],
  [/\b(web ui|ui|gui)\b/g, "console"],
  [/\b(vs|versus|comparison)\b/g, "compare"],
  [/\bram\b/g, "memory"],
  [/\b(arm64|aarch64|raspberry pi)\b/g, "arm"],
  [/\b(quick ?start|tutorial)\b/g, "getting started"],
  // Many things can be installed or upgraded. A reader who names none of them means the gateway.
  [/\b(install|upgrade|deploy|configure) (it|rollcall)\b/g, "$1 gateway"],
  // A request for a definition should lead to the page "Concepts".
  [/^what (is an?|are) /, "concepts "],
];

export function terms(text) {
  const normalized = VARIANTS.reduce((result, [variant, word]) => result.replace(variant, word), text.toLowerCase());
  // A name such as team_full stays one term, so that the search finds the page that defines it.
  return (normalized.match(/[\p{L}\d_]+/gu) ?? []).filter((word) => !STOP_WORDS.has(word)).map((word) => stemmer(word));
}

// VitePress sends the search options to the browser as source text, so their functions cannot use imports.
globalThis.searchTerms = terms;
