import { hasKeys, type ReportFormat } from '../../../drift/readers/detect-input.ts';
import { readTerraformPlan, terraformPlanKind } from '../../../drift/readers/terraform-plan.ts';
import { readTerraformState } from '../../../drift/readers/terraform-state.ts';

const planKeys = ['planned_values', 'resource_changes', 'resource_drift', 'prior_state', 'configuration'];

/** The readers are in `shared/drift`, because choudoufu prints the same documents. */
export const reports: readonly ReportFormat[] = [
  {
    kind: terraformPlanKind,
    isDocument: (json) => planKeys.some((key) => hasKeys(json, 'format_version', key)),
    read: readTerraformPlan,
  },
  {
    kind: 'a Terraform or OpenTofu state',
    isDocument: (json) => hasKeys(json, 'format_version'),
    read: readTerraformState,
  },
  {
    kind: 'the log of a plan or an apply',
    isMistake: (first) => hasKeys(first, '@level'),
    hint: 'Save the plan with `-out=plan.bin`, then pass the output of `show -json plan.bin`.',
  },
  {
    kind: 'a raw state file',
    isMistake: (first, isAlone) => isAlone && hasKeys(first, 'version', 'lineage'),
    hint: 'Pass the output of `show -json` instead.',
  },
];
