import { fileOf } from '../../../engine/migrations/model/migration.ts';
import { listOutside } from '../../../engine/migrations/watch/outside-files.ts';
import { digestFiles } from '../../../iac/checkout/file-sets.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { asKind } from '../../../model/op/line-kind.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { opOf } from '../../../runtime/line-call.ts';
import type { PlanContext } from '../definition/controller-kind.ts';
import { filesClaimedBy } from './claimed-files.ts';
import { withCommandFiles } from './command-files.ts';

/** Uses all of the plan's lines, because `--only` must not change what a line watches. */
export function watchCommands({ ports, loaded }: PlanContext, open: () => SourceTree): (spec: LineSpec) => LineSpec {
  let whole: string | undefined;
  let claimed: ReadonlySet<string> | undefined;
  return (spec) => {
    if (spec.kind !== 'command') return spec;
    const tree = open();
    whole ??= digestFiles(tree, tree.files.keys());
    const own = asKind('command', opOf(ports, spec)).command.of(spec.params);
    const near = own.migrations ? listOutside(tree, own).map(fileOf) : [];
    if (near.length > 0) claimed ??= filesClaimedBy(ports, tree, [...loaded.lines, ...(loaded.leftOut ?? [])]);
    const outside = near.filter((path) => !claimed?.has(path));
    return withCommandFiles(tree, whole, spec, own, outside);
  };
}
