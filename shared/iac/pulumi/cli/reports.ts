import { hasKeys, type ReportFormat } from '../../../drift/readers/detect-input.ts';
import { rows } from '../../../drift/readers/known-shapes.ts';
import { readPulumiDocument } from '../refresh/document.ts';
import { refreshHint } from '../refresh/findings.ts';
import { readPulumiStream } from '../refresh/stream.ts';

const withoutLiveState = (what: string, ...keys: readonly string[]): ReportFormat => ({
  kind: `${what}, which does not describe live resources`,
  isMistake: (first, isAlone) => isAlone && hasKeys(first, ...keys),
  hint: refreshHint,
});

export const reports: readonly ReportFormat[] = [
  {
    kind: 'a Pulumi event stream',
    startsStream: (first, isAlone) =>
      hasKeys(first, 'sequence') && (!isAlone || Object.keys(first).some((key) => key.endsWith('Event'))),
    read: readPulumiStream,
  },
  {
    kind: 'a Pulumi refresh',
    isDocument: (json) => hasKeys(json, 'steps') || hasKeys(json, 'changeSummary', 'duration'),
    read: readPulumiDocument,
    shape: {
      known: ['config', 'diagnostics', 'changeSummary'],
      within: { steps: rows('oldState', 'newState', 'diffReasons', 'replaceReasons', 'detailedDiff') },
    },
  },
  withoutLiveState('a saved Pulumi plan', 'resourcePlans'),
  withoutLiveState('a Pulumi stack export', 'version', 'deployment'),
];
