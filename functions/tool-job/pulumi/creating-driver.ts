/**
 * The driver of a line with `create`. As with a Terraform workspace, only an apply creates the stack, because a plan's role may be
 * read-only. It does so after the engine has accepted and recorded that the stack is `absent`.
 */
import { readFileSync } from 'node:fs';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { StateFacts } from '../../../shared/model/iac/state-facts.ts';
import type { StackPlan } from '../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { JobContext } from '../driver/driver.ts';
import type { ApplyResult, PlanToApply, StackContext, StackDriver } from '../stack/driver.ts';
import {
  type Backend,
  createStack,
  deleteStack,
  type FoundStack,
  findStack,
  provesDeletion,
  requireDurableBackend,
} from './backend.ts';
import { pulumiDriver } from './driver.ts';
import { install, projectFileOf, stackOf } from './prepare.ts';
import { prepareSettings, type StackSettings, setConfig } from './settings.ts';
import { copyReferencedStacks, simulatedJob } from './simulated.ts';
import { emptyStateFacts } from './state.ts';

/** Saved instead of a simulated stack's plan, whose secrets the real stack's key might not open. */
const noPlan = Buffer.from('simulated');

const cloudLimits =
  'The stack does not exist yet, so it was previewed outside Pulumi Cloud, without ESC environments or stack references. If it needs those, create it with `pulumi stack init`, or apply without an approval.';

export function creatingDriver(job: StackContext & Pick<JobContext, 'observe'>): StackDriver {
  const { work } = job;
  const driver = pulumiDriver(job);
  let found: FoundStack;
  let settings: StackSettings;
  /** Such a destroy does not need the program, so it also works after a commit that never ran. */
  const hasNothingToDestroy = (): boolean => work.destroys === true && found.is !== 'used';

  async function prepare(): Promise<void> {
    projectFileOf(job);
    found = await findStack(job);
    if (hasNothingToDestroy()) return;
    if (found.is === 'missing') requireDurableBackend(job, found.backend);
    await install(job);
    settings = await prepareSettings(job);
    if (found.is !== 'missing') await setConfig(job, settings.config);
  }

  async function readState(): Promise<StateFacts | undefined> {
    if (found.is !== 'missing') return driver.readState();
    const isDeleted = work.destroys && provesDeletion(found.backend);
    return { ...emptyStateFacts(job), absent: true, ...(isDeleted && { deleted: true }) };
  }

  async function create(): Promise<void> {
    await createStack(job, settings.secretsProvider, () => {
      found = { is: 'empty' };
      job.observe(emptyStateFacts(job));
    });
    await setConfig(job, settings.config);
  }

  async function plan(version: string): Promise<StackPlan> {
    if (hasNothingToDestroy()) return { changes: [], drift: [], outputs: {}, version };
    if (found.is === 'missing' && work.do === 'plan') return simulatePlan(found.backend, version);
    if (found.is === 'missing') await create();
    return driver.plan(version);
  }

  async function simulatePlan(backend: Backend, version: string): Promise<StackPlan> {
    const simulated = simulatedJob(job, backend);
    try {
      await createStack(simulated, settings.secretsProvider);
      await setConfig(simulated, settings.config);
      const supply = backend.is === 'cloud' ? undefined : copyReferencedStacks.bind(undefined, job);
      const planned = await pulumiDriver(simulated, supply).plan(version);
      job.warn({ code: 'TOOL_WARNING', message: `Stack ${stackOf(job)} does not exist yet. The apply creates it.` });
      return { ...planned, saved: { bytes: noPlan.toString('base64'), sha256: sha256(noPlan) } };
    } catch (error) {
      if (backend.is !== 'cloud' || !(error instanceof ToolFailed)) throw error;
      throw new ToolFailed({ ...error.failure, message: `${error.message} ${cloudLimits}` });
    }
  }

  /** Without a saved plan, the driver previews again and applies that if it shows the approved changes. */
  async function apply(approved: PlanToApply): Promise<ApplyResult> {
    if (work.destroys) return destroy(approved);
    const { file, changes } = approved;
    const isNew = found.is === 'missing';
    if (isNew) await create();
    return driver.apply(isNew || (file !== undefined && noPlan.equals(readFileSync(file))) ? { changes } : approved);
  }

  async function destroy(approved: PlanToApply): Promise<ApplyResult> {
    const nothing = { changes: [], differs: [], outputs: {}, resources: [] };
    const result = hasNothingToDestroy() ? nothing : await driver.apply(approved);
    if (work.deletesStack && found.is !== 'missing') await deleteStack(job);
    return result;
  }

  return { ...driver, prepare, readState, plan, apply };
}
