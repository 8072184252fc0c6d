/** A relative `--plan` depends on the folder, so a suggested command names its plan instead. */
import { realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { listedPlans } from '../checkout/project/listed-plans.ts';
import { isFile } from '../checkout/project/plan-name.ts';
import { resolveCheckout } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import { chosenPlan, type Invocation } from '../model/input.ts';

type PlanWord = readonly [path: string, word: string];

/**
 * Sets `planWords`. A file that the policy does not list gets its path from the folder that the user is in.
 * @param cwd the project folder.
 */
export async function withPlanWords(
  invocation: Invocation,
  startFolder: string,
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
): Promise<Invocation> {
  const typed = chosenPlan(invocation);
  const unlisted: PlanWord[] = typed && isFile(cwd, typed) ? [[typed, relative(startFolder, resolve(cwd, typed))]] : [];
  // The command itself reports a checkout that cannot be read.
  const listed = await listedNames({ cwd, environment }).catch(() => []);
  const words = [...(startFolder === cwd ? [] : unlisted), ...listed];
  return words.length === 0 ? invocation : { ...invocation, planWords: new Map(words) };
}

async function listedNames({ cwd, environment }: Pick<Context, 'cwd' | 'environment'>): Promise<PlanWord[]> {
  const checkout = await resolveCheckout(cwd, environment);
  const [project, root] = [realpathSync(cwd), realpathSync(checkout.folder)];
  return (await listedPlans(checkout)).plans.flatMap(({ name, path }) =>
    planSpellings(relative(project, join(root, path))).map((spelling): PlanWord => [spelling, name]),
  );
}
