import { policyPath } from '../../../../shared/policy/policy.ts';
import { conftestOn } from '../../../support/harness/conftest.ts';
import { policies } from '../../../support/tools/conftest/policies.ts';
import type { CrashScenario } from '../scenario.ts';
import { deniedThenAllowed } from './rules.ts';

/** The rule allows every plan here, so only Conftest stands in the way. */
const policy = `version: 1
environments:
  production:
    conftest: {}
    rules:
      - { name: things, match: { address: "thing:*" }, then: allow }
`;

const story = deniedThenAllowed({ [policyPath]: policy, 'policy/main.rego': policies.denyCreate.rego });

export const conftest: CrashScenario = {
  ...story,
  name: 'conftest',
  about: 'Conftest denies one push to production, and finds nothing in the next, which a rule releases.',
  async before(simulator) {
    conftestOn(simulator.harness);
    await story.before?.(simulator);
  },
};
