/** Which outputs are a preview's address. */
import type { LineReport, PreviewAddress, RunReport } from '../model/run/report.ts';
import { mainScope } from './scope.ts';

/** Output names, best first. An address that survives a push comes before that of one deployment. */
const addressOutputs = ['branch_url', 'deploy_preview_url', 'app_url', 'site_url', 'preview_url'];

export const isPreview = ({ environment, scope }: Pick<RunReport, 'environment' | 'scope'>): boolean =>
  environment === 'preview' || (scope !== mainScope && environment !== 'production');

/** A web address without credentials, and without characters that mean something in Markdown or a terminal. */
export const isLinkable = (value: unknown): value is string =>
  typeof value === 'string' &&
  /^https?:\/\/[\w.-]+(:\d+)?([/?#][\w\-.~:/?#=&%+,;@]*)?$/.test(value) &&
  value.length <= 500;

/** Sensitive outputs are null here, so they never count. */
export function addressOfLine(line: string, outputs: LineReport['outputs']): PreviewAddress | undefined {
  const url = addressOutputs.map((name) => outputs[name]).find(isLinkable);
  const commitUrl = outputs['preview_url'];
  return url === undefined
    ? undefined
    : { line, url, ...(isLinkable(commitUrl) && commitUrl !== url && { commitUrl }) };
}

/** Adds preview URLs to a report, in the order of the plan's lines. A URL that several lines share is listed once. */
export function withPreviews<R extends RunReport>(report: R, more: readonly PreviewAddress[] = []): R {
  if (more.length === 0) return report;
  const ofLine = Map.groupBy([...(report.previews ?? []), ...more], ({ line }) => line);
  const all = report.lines.flatMap(({ id }) => ofLine.get(id) ?? []);
  const repeats = (one: PreviewAddress, earlier: PreviewAddress): boolean =>
    one.url === earlier.url || one.url === earlier.commitUrl || one.commitUrl === earlier.url;
  return { ...report, previews: all.filter((one, at) => !all.slice(0, at).some((earlier) => repeats(one, earlier))) };
}

/** The addresses among the outputs of a preview's lines, as far as those are in place. */
export const previewsIn = (report: RunReport): PreviewAddress[] =>
  isPreview(report) && (report.kind === 'apply' || report.kind === 'plan')
    ? report.lines.flatMap(({ id, status, outputs }) =>
        status === 'applied' || status === 'unchanged' ? (addressOfLine(id, outputs) ?? []) : [],
      )
    : [];
