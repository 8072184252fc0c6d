import { z } from 'zod';
import { durationHint, durationMs, durationPattern, patternString } from './fields.ts';

/** The schedule runs every 15 minutes, so scans cannot be more frequent. */
const minScanInterval = '15m';
const maxScanInterval = '30d';
export const defaultScanInterval = '24h';

const scan = patternString(durationPattern, `${durationHint} \`6h\``, '6h').refine(
  (text) => durationMs(text) >= durationMs(minScanInterval) && durationMs(text) <= durationMs(maxScanInterval),
  `the scan interval must be between \`${minScanInterval}\` and \`${maxScanInterval}\``,
);

export const ignored = z
  .strictObject({
    line: z.string().min(1).optional().describe('Line id. Default: all lines.'),
    resource: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Resource name as shown in a plan, or its key. A Terraform address without keys covers every instance. Default: all resources.',
      ),
    path: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Attribute path, including everything below it. No wildcards. Repairing other drift on the resource also resets this attribute. Default: the whole resource, including its deletion.',
      ),
    reason: patternString(
      /^(?=.*\S).{1,500}$/su,
      'give a reason for ignoring this drift, in at most 500 characters',
      'marketing changes it',
    ).describe('Why this drift is ignored.'),
  })
  .meta({ id: 'ignored' });

/** `<type>#<path>`, in the same syntax as `--show` of the `drift ingest` command. */
const attribute = patternString(
  /^(?:\*|[^\s#\p{Cc}]+#(?:[^\s.[\]"#]+|\[(?:\d{1,9}|"(?:[^"\\]|\\.)*")\])(?:\.[^\s.[\]"#]+|\[(?:\*|\d{1,9}|"(?:[^"\\]|\\.)*")\])*)$/u,
  'expected `<type>#<path>`, as in `aws_instance#tags.Name`, or `*` for all non-sensitive values',
  'aws_instance#tags.Name',
);

export const drift = z
  .strictObject({
    enabled: z.boolean().optional().describe('Enables scheduled scans. Default: `false`.'),
    schedule: scan
      .optional()
      .describe(
        `Scan interval, from \`${minScanInterval}\` to \`${maxScanInterval}\`. Default: \`${defaultScanInterval}\`.`,
      ),
    lines: z
      .array(z.string().min(1))
      .min(1)
      .optional()
      .describe('Lines to scan, along with their dependencies. Default: all.'),
    notify: z.boolean().optional().describe('Sends a notification for new drift. Default: `true`.'),
    notify_after_failures: z
      .int()
      .min(1)
      .max(100)
      .optional()
      .describe(
        'Sends one notification when a line, or the whole scan, has failed this many times in a row. Needs `enabled`. Default: none.',
      ),
    ignore: z
      .array(ignored)
      .optional()
      .describe(
        'Drift that plans, applies and scans ignore. Each rule needs a `reason` and at least one of `line`, `resource` and `path`.',
      ),
    show: z
      .array(attribute)
      .optional()
      .describe(
        'Attributes whose values appear in the terminal, comments, checks, Slack and drift reports, as `<type>#<path>`. Includes everything below the path. `*` is a wildcard, as in `aws_*#tags` or `aws_security_group#ingress[*].cidr_blocks`; `"*"` alone shows every non-sensitive value of a stack. For other lines, use the exact op, as in `vercel.env#values.BANNER`; drift in that value can then be absorbed. Values that are marked sensitive, are known secrets or are named like secrets stay hidden. Default: none, because tools do not mark every secret.',
      ),
    show_workloads: z
      .boolean()
      .optional()
      .describe(
        'Shows the images and replica counts that Helm and manifests lines change, besides what `show` lists. Default: `true`, unless `show` is an empty list.',
      ),
  })
  .meta({ id: 'drift' });
