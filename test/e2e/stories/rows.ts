import type { LineKindName } from '../../../shared/model/op/line-kind.ts';
import type { Row } from './row.ts';
import { command } from './rows/command.ts';
import { action, httpResource, manual } from './rows/http.ts';
import { helm, manifests } from './rows/kubernetes.ts';
import { pulumi } from './rows/pulumi.ts';
import { terraform } from './rows/terraform.ts';
import { vercel } from './rows/vercel.ts';

/** Every kind of line needs a row. */
const rowsByKind: Readonly<Record<LineKindName, readonly [Row, ...Row[]]>> = {
  resource: [httpResource, vercel],
  action: [action],
  manual: [manual],
  command: [command],
  stack: [terraform, pulumi, helm, manifests],
};

export const rows: readonly Row[] = Object.values(rowsByKind).flat();
