/** A message that advises a change to a running cluster names the safe step. */

import { assert, assertEquals } from "@std/assert";
import ts from "typescript";
import { ROOT } from "../../support/base/process.ts";
import { filesIn } from "../../scripts/test/groups.ts";

/** The words with which messages advise each change, and the code that must then be part of the message. */
const CHANGES = [
  [/(?:its own|another|a new) "cluster"|service its own (?:cluster )?name|--cluster instead/u, /ON_CHANGING\.cluster/u],
  [/(?:give|move) [\w ]+ a named election/iu, /ON_CHANGING\.election/u],
  [/use a "witness"(?!, which needs no size)/u, /ON_CHANGING\.witness/u],
  [/name at most \S* "voters"/u, /ON_CHANGING\.voters/u],
  [/raise [^.]*(?:"interval"|timing)/u, /ON_CHANGING\.timing/u],
  [/raise --timeout|longer --timeout/u, /ON_CHANGING\.timeout/u],
  [/a "timeout" of .* the same value/u, /ON_CHANGING\.shorterTimeout/u],
  [/generate a random one|give [\w ]+ a "?secret|add --secret-name/iu, /ON_CHANGING\.(?:secret|firstSecret)/u],
  [/Set its "timezone"|write a line such as/u, /ON_CHANGING\.pattern/u],
  [/URL instead of (?:a|the) client|store's URL/u, /ON_CHANGING\.client/u],
  [
    /its own with DEMOCRACY_JOBS_LEASE|use a (?:prefix|database|collection|KV Connect)|Redis of its own|set "directory" to/iu,
    /onMoving\(|MOVING/u,
  ],
];

const isSum = (node) => ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken;
const isText = (node) =>
  ts.isStringLiteralLike(node) || ts.isTemplateExpression(node) ||
  (isSum(node) && (isText(node.left) || isText(node.right)));

/** Returns the words of a text, with `…` for each value that is filled in. */
function wordsOf(node) {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (isSum(node)) return wordsOf(node.left) + wordsOf(node.right);
  if (!ts.isTemplateExpression(node)) return "…";
  return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join("…");
}

function messagesIn(source) {
  const messages = [];
  const visit = (node) => {
    if (isText(node)) messages.push({ words: wordsOf(node), code: node.getText() });
    else ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile("source.ts", source, ts.ScriptTarget.Latest, true));
  return messages;
}

const lacksStep = ({ words, code }) => CHANGES.some(([advice, step]) => advice.test(words) && !step.test(code));

const MESSAGES = filesIn("src").filter((path) => path.endsWith(".ts") && !path.endsWith("/assets.ts"))
  .flatMap((path) => messagesIn(Deno.readTextFileSync(`${ROOT}/${path}`)));

Deno.test("each message that advises a change has its sentence from change_advice.ts", () => {
  assertEquals(MESSAGES.filter(lacksStep).map(({ words }) => words), []);
});

Deno.test("each kind of advice is found in some message", () => {
  for (const [advice] of CHANGES) assert(MESSAGES.some(({ words }) => advice.test(words)), `${advice}`);
});

Deno.test("advice without its step is noticed, also across a line's end", () => {
  const source =
    `warn("Give each its own " + '"cluster"'); warn(\`Give it another "cluster". \${ON_CHANGING.cluster}\`);`;
  assertEquals(messagesIn(source).map(lacksStep), [true, false]);
});
