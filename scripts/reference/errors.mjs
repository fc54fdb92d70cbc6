/** The page of error codes. */
import { explanationOf, problemsOf, readErrorCodes, SUBJECTS } from './error-codes.mjs';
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

/** `complain` is told of each code that has no place on the page, or is not explained. */
export const errorsPage = (complain) => {
  const codes = readErrorCodes();
  for (const problem of problemsOf(codes)) complain(problem);
  const rowOf = (each) => {
    const { meaning, advice } = explanationOf(each);
    return [code(each.name), linked(meaning), linked(advice)];
  };
  return page(
    'Error codes',
    INTRODUCTION,
    SUBJECTS.map((subject) => [
      `## ${subject}`,
      table(['code', 'meaning', 'what to do'], codes.filter((each) => each.subject === subject).map(rowOf)),
    ]),
  );
};
