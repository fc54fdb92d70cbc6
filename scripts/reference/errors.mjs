/** The page of error codes. */
import { subjectsOf } from './declarations.mjs';
import { code, linked, page, table } from './markdown.mjs';

const INTRODUCTION = `Every expected failure is a \`GaiosError\`, and a call through a handle fails with its subclass \`CallError\`. Decide by
the \`code\`, since the message may change. The details are in \`facts\`.

\`\`\`ts
try {
  await bank.book({ name: 'ann', cents: -500 }, { idempotencyKey: order.id });
} catch (error) {
  if (!(error instanceof CallError)) throw error;
  console.log(error.code, error.outcome, error.retryable); // TIMEOUT unknown false
}
\`\`\`

Before you repeat a command or a proposal, look at the error's \`outcome\`. With \`not-executed\`, it is safe to repeat. With
\`unknown\`, it may have run. With \`executed\`, it has run, but its result is lost.`;

/** `complain` is told of each code whose comment does not say what the error means and what to do. */
export const errorsPage = (declarations, complain) => {
  const comments = new Map(
    declarations.propertiesOf('errorCodes').map((each) => [each.name, declarations.commentOf(each)]),
  );
  const rowOf = (name) => {
    const [, meaning, advice] = /^(\S[^]*)\n\nWhat to do:\s+(\S[^]*)$/.exec(comments.get(name)) ?? [];
    if (meaning !== undefined) return [code(name), linked(meaning), linked(advice)];
    complain(
      `The error code ${name} needs a doc comment with two paragraphs: what the error means, and one that begins with "What to do:".`,
    );
    return [];
  };
  return page(
    'Error codes',
    INTRODUCTION,
    subjectsOf(declarations.sourceOf('errorCodes'), [...comments.keys()]).map(([subject, names]) => [
      `## ${subject}`,
      table(['code', 'meaning', 'what to do'], names.map(rowOf)),
    ]),
  );
};
