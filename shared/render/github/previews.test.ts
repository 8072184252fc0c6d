import { expect, it } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { previewsIn, withPreviews } from '../../plan/preview-address.ts';
import { renderComment } from './comment.ts';
import { renderPlanSection, renderPlansComment } from './plans-comment.ts';

const harness = createHarness();
const base = await harness.report((await harness.release(7, 'one', [{ id: 'a', things: { a: '1' } }])).id);

function reportWith(outputs: LineReport['outputs'], more: Partial<RunReport> = {}): RunReport {
  const report = { ...base, lines: base.lines.map((line) => ({ ...line, outputs })), ...more };
  return withPreviews(report, previewsIn(report));
}

it('takes the address from any line with a suitable output', () => {
  const { body } = renderComment(reportWith({ api_url: 'https://api.example', app_url: 'https://pr-7.example/shop' }));
  expect(body.split('\n').slice(2, 4)).toEqual(['', '**Preview:** <https://pr-7.example/shop>']);
});

it.each([
  null,
  'javascript:alert(1)',
  'https://user:canary@pr-7.example',
  'https://pr-7.example/> [approve](https://other.example)',
  'https://pr-7.example/\n@team',
])('does not link to %j', (value) => {
  expect(reportWith({ preview_url: value }).previews).toBeUndefined();
});

it('does not call production a preview', () => {
  expect(reportWith({ preview_url: 'https://shop.example' }, { environment: 'production' }).previews).toBeUndefined();
});

it('lists the addresses of several plans above their table', () => {
  const sections = ['admin', 'web'].map((name) =>
    renderPlanSection('result', reportWith({ preview_url: `https://${name}.example` }, { plan: { name, path: name } })),
  );
  expect(renderPlansComment('result', 'preview', sections).body).toContain(
    '2 plans.\n\n**Previews**\n- `admin`: <https://admin.example>\n- `web`: <https://web.example>\n\n| | Plan',
  );
});

it('does not head the comment as skipped if another plan was applied', () => {
  const skipped = reportWith({}, { plan: { name: 'admin', path: 'admin' }, status: 'skipped' });
  const sections = [skipped, base].map((report) => renderPlanSection('result', report));
  expect(renderPlansComment('result', 'preview', sections).body).toContain('### ✅ Lockkeeper, `preview`: 2 plans.');
});
