/** Old stored spellings may be identifiers or keys only where a stored or published format is defined. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync } from '@swc/core';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const oldName = /question|foretell|honoured|untold|ticked|wished|^(said|told|tick|standing)$/i;
/** These are ordinary names for a variable. */
const oldKey = /^(seen|sealedAt|away)$/;

/** Codecs outside `*codec.ts`, and the schemas that they translate. */
const formats = [
  'events/',
  'functions/demo/output/result.ts',
  'infra/simulator/github/edits.ts',
  'shared/model/approval/decision.ts',
  'shared/model/ledger/stored-shape.ts',
  'shared/model/run/lines/run-line-shape.ts',
  'shared/platform/postgres/roles/review-fields.ts',
  'shared/render/text/validate-report.ts',
  'shared/store/overrides/override.ts',
];
const exceptions: Readonly<Record<string, readonly string[]>> = {
  // `ManualOp.seen` is part of the adapter API.
  'shared/adapters/manual/step.ts': ['seen'],
  'shared/engine/manual/manual-step.ts': ['seen'],
  'shared/model/op/kinds.ts': ['seen'],
  // A released error code.
  'shared/errors/codes.ts': ['QUESTION_UNKNOWN'],
  // Fields of log lines and of the schedule's input, which deployed templates and log queries name.
  'functions/schedule/handler.ts': ['tick'],
  'functions/schedule/periodic.ts': ['oldestQuestionSeconds'],
  'infra/constructs/schedule.ts': ['tick'],
  'shared/intake/dashboard/dashboard-step.ts': ['tick'],
  'shared/intake/schedule/missed-events.ts': ['untold'],
  // The simulator's control API, and the demo's result file.
  'functions/demo/actions/dashboard.ts': ['tick'],
  'functions/demo/run-demo.ts': ['untold'],
  // Questions that the CLI asks at the terminal.
  'functions/cli/init/questions.ts': ['question'],
  'functions/cli/output/prompt.ts': ['question'],
  'functions/cli/setup/session/session.ts': ['question', 'questions'],
};

function oldNamesIn(source: string, tsx = false): string[] {
  const found = new Set<string>();
  JSON.stringify(parseSync(source, { syntax: 'typescript', tsx }), (role, node) => {
    const isKey = role === 'key' || role === 'property';
    if (node?.type === 'Identifier' && (oldName.test(node.value) || (isKey && oldKey.test(node.value))))
      found.add(node.value);
    return role === 'span' ? undefined : node;
  });
  return [...found];
}

test('finds identifiers and keys, but not strings, comments or a variable called seen', () => {
  const source = "/* told */ const seen = { foretells: 'ticked' }; const questionKey = seen.away;";
  expect(oldNamesIn(source)).toEqual(['foretells', 'questionKey', 'away']);
});

test('the source uses old spellings only in codecs', () => {
  const found = globSync('{shared,functions,infra,events}/**/*.{ts,tsx}', { cwd: root })
    .filter((path) => !/(\.test|\.fixture|codec)\.ts$/.test(path) && !formats.some((one) => path.startsWith(one)))
    .flatMap((path) => {
      const source = readFileSync(join(root, path), 'utf8');
      if (!/question|foretell|honoured|told|tick|wished|said|standing|seen|sealedAt|away/i.test(source)) return [];
      const names = oldNamesIn(source, path.endsWith('x')).filter((name) => !exceptions[path]?.includes(name));
      return names.map((name) => `${path}: ${name}`);
    });
  expect(found).toEqual([]);
});
