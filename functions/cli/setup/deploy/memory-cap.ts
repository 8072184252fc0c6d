/**
 * A new account can cap a function's memory, and no API shows that cap. Setup learns it from Lambda's refusal in the events
 * of a failed deployment: https://docs.aws.amazon.com/lambda/latest/dg/troubleshooting-deployment.html#troubleshooting-deployment-quotas
 */
import type { StackEvent } from '@aws-sdk/client-cloudformation';
import { leastMemory, memoryCapName, memoryWithin } from '../../../../infra/constructs/settings.ts';
import type { Advice } from '../../../../shared/errors/advice.ts';
import { memoryCapOf, requestMemory } from '../../doctor/installation/memory.ts';
import type { SetupSession } from '../session/session.ts';
import { type Settings, setupRemedies } from './settings.ts';

const refusal = /MemorySize'? value failed to satisfy constraint: Member must have value less than or equal to (\d+)/;

/** The account's cap in MB, if Lambda named one in these events. */
export function refusedMemory(events: readonly StackEvent[]): number | undefined {
  const caps = events.flatMap(({ ResourceStatusReason = '' }) => refusal.exec(ResourceStatusReason)?.[1] ?? []);
  return caps.length > 0 ? Math.min(...caps.map(Number)) : undefined;
}

/** The settings with functions that fit the cap. Undefined if they fit already, or cannot. */
export function withinCap(settings: Settings, cap: number | undefined): Settings | undefined {
  const size = cap && memoryWithin(cap);
  if (!size || size >= memoryCapOf(settings.parameters)) return undefined;
  return { ...settings, parameters: { ...settings.parameters, [memoryCapName]: String(size) } };
}

/** For the confirmation of a first deployment, which thereby covers the second attempt. */
export const possibleCapText = ({ parameters }: Settings): string | undefined =>
  memoryCapOf(parameters) > leastMemory
    ? `A new account can cap Lambda’s memory, which shows only during the deployment. If Lambda refuses ${memoryCapOf(parameters)} MB, setup deletes the failed CloudFormation stack and deploys again with smaller functions.`
    : undefined;

/** For a refusal that setup does not work around. */
export function capAdvice(session: SetupSession, cap: number): Advice {
  const size = memoryWithin(cap);
  const smaller = size
    ? ['Or deploy within the cap.', ...setupRemedies(session).setMemory(size)]
    : [`Lockkeeper needs at least ${leastMemory} MB.`];
  return [`This account caps a function’s memory at ${cap} MB.`, requestMemory, ...smaller];
}
