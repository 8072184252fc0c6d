/** Conftest in the model: a Rego policy that means the same as the `deny` rule. */
import { conftestOn } from '../../support/harness/conftest.ts';
import { commitOf, type Harness, type HarnessOptions } from '../../support/harness/harness.ts';
import { policies } from '../../support/tools/conftest/policies.ts';
import type { Setting } from './settings.ts';

/** The search delivers only due messages, so the delay of a poll passes at once. */
export const conftestPorts = ({ rule }: Setting): HarnessOptions =>
  rule === 'rego'
    ? {
        overridePorts: ({ queues, clock }) => ({
          queues: {
            ...queues,
            async control(message, seconds = 0) {
              if (seconds > 0) await clock.sleep(seconds * 1000);
              return queues.control(message);
            },
          },
        }),
      }
    : {};

export function addRego(harness: Harness, { rule, commits }: Setting): void {
  if (rule !== 'rego') return;
  conftestOn(harness);
  for (const commit of Object.keys(commits))
    harness.code.commit(commitOf(commit), 'policy/main.rego', policies.denyCreate.rego);
}
