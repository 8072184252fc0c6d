import type { InspectContext } from '../../inspect/ownership/context.ts';
import type { LineDependency } from '../../values/inputs.ts';
import type { RunSecrets } from '../../values/run-secrets.ts';

export interface CommandContext extends InspectContext {
  readonly needs: readonly LineDependency[];
  readonly secrets: RunSecrets;
}
