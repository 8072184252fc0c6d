import type { Policy } from '../../model/config/policy.ts';
import { covers } from '../../model/promotion/promotion.ts';
import { didYouMean } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { environmentPolicy, environmentsIn } from '../policy.ts';
import { downstreamOf, isPushed } from '../promotion.ts';
import { aboutPath, type PolicyCheck } from './policy-check.ts';

/** Rejects an `after` that no commit could ever pass. Needs the defaults, so it checks an otherwise valid policy. */
export function validatePromotion({ refuse }: PolicyCheck, policy: Policy): void {
  for (const [name, { after }] of Object.entries(policy.environments)) {
    const mistake = after && mistakeOf(policy, name, after.environment);
    if (mistake) refuse(['environments', name, 'after', 'environment'], mistake);
  }
}

/** Warns of an environment with `after` that no push releases, and of what it costs the others. */
export function checkPromotion({ warn }: PolicyCheck, policy: Policy): void {
  const isReleased = (environment: string): boolean =>
    policy.plans.some((plan) => isPushed(policy, plan.name, environment));
  for (const [name, { after }] of Object.entries(policy.environments)) {
    if (!after || isReleased(name)) continue;
    const delayed = downstreamOf(policy, after.environment).filter((other) => {
      const asked = environmentPolicy(policy, other).after;
      return isReleased(other) && asked !== undefined && !covers(asked, after);
    });
    const cost =
      delayed.length === 0 ? '' : `, but ${listed(delayed, 'and')} must still wait for its \`soak\` and \`verify\``;
    const path = ['environments', name, 'after'];
    const message = `no push releases ${quoted(name)}, so a commit gets there only if somebody applies it${cost}`;
    const hint = `To release it after ${after.environment}, list both under \`events.push\`.`;
    warn(path, aboutPath(path, message), { hint });
  }
}

function mistakeOf(policy: Policy, name: string, upstream: string): string | undefined {
  const declared = environmentsIn(policy);
  if (!declared.includes(upstream))
    return (
      `the environment ${quoted(upstream)} is not declared${didYouMean(upstream, declared)}: ` +
      'give it a block under `environments`, and list it under `events.push`'
    );
  const cycle = cycleFrom(policy, name);
  if (cycle) return `the order is a cycle (${cycle.join(' after ')}): remove one \`after\``;
  const lacking = policy.plans.filter(({ events }) => !events.push.includes(upstream));
  if (lacking.length === policy.plans.length)
    return `no push applies ${quoted(upstream)}, so nothing reaches ${quoted(name)}: list it under \`events.push\``;
  const stuck = lacking.find(({ events }) => events.push.includes(name));
  if (stuck)
    return (
      `a push applies the plan ${quoted(stuck.name)} to ${quoted(name)} but not to ${quoted(upstream)}: ` +
      'list both under its `events.push`'
    );
  return policy.plans.some(({ events }) => events.pullRequest.includes(name))
    ? `an open pull request never passes ${quoted(upstream)}: remove ${quoted(name)} from \`events.pull_request\``
    : undefined;
}

/** The path back to `start`, if following `after` leads there. */
function cycleFrom(policy: Policy, start: string): string[] | undefined {
  const path = [start];
  for (const name of path) {
    const upstream = environmentPolicy(policy, name).after?.environment;
    if (upstream === start) return [...path, start];
    if (upstream !== undefined && !path.includes(upstream)) path.push(upstream);
  }
  return undefined;
}
