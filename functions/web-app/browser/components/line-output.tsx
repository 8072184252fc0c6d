import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { LineView } from '../../model/views.ts';
import { useLastData, useQuery } from '../lib/api.ts';
import { ToolRows, ToolText } from './diff.tsx';
import { Loaded } from './feedback.tsx';
import { Folded } from './layout.tsx';

const refreshMs = 2000;
/** A reader who is this close to the end, in pixels, follows the output. */
const endMargin = 40;
/** A browser slows down on more rows. */
const maxRows = 2000;

interface OutputProps {
  readonly run: string;
  readonly line: LineView;
  /** The reader has scrolled up or selected something. */
  readonly onRead: () => void;
}

/** A line's tool output, or why the viewer may not read it. The text stays on screen while it is loaded again for a new state. */
export function LineOutput({ run, line: { line, badge, progress }, onRead }: OutputProps): VNode {
  const state = `${badge.text} ${progress?.startedAt}`;
  const result = useQuery('tool-output', { run, line, state }, () => progress && refreshMs);
  const shown = useLastData(result);
  return <Loaded result={shown}>{(text) => <OutputEnd line={line} text={text} onRead={onRead} />}</Loaded>;
}

/**
 * Keeps the end of the output in view, where the news and the errors are. A running job reports only its last part,
 * so the text stands still for a reader who has scrolled up or selected some of it.
 */
function OutputEnd({ line, text, onRead }: { line: string; text: string; onRead: () => void }): VNode {
  const box = useRef<HTMLElement>(null);
  const [paused, setPaused] = useState<string>();
  const shown = paused ?? text;
  const reading = useRef({ top: 0, isAbove: false, hasSelection: false });
  // The plan's diff follows the output, and would hide the error.
  const [printed = '', ...diff] = shown.split(/^(?=Planned changes:$)/m);
  const rows = printed.trim().split('\n');
  function update(change: Partial<typeof reading.current>): void {
    const { isAbove, hasSelection } = Object.assign(reading.current, change);
    setPaused(isAbove || hasSelection ? shown : undefined);
    if (isAbove || hasSelection) onRead();
  }
  useLayoutEffect(() => {
    const element = box.current as HTMLElement;
    const follow = (): void => void (paused === undefined && element.scrollTo({ top: element.scrollHeight }));
    const resizes = new ResizeObserver(follow);
    resizes.observe(element);
    follow();
    return () => resizes.disconnect();
  }, [shown, paused]);
  useLayoutEffect(() => {
    function onSelect(): void {
      const selection = getSelection();
      const hasSelection = selection?.isCollapsed === false && selection.containsNode(box.current as Node, true);
      if (hasSelection !== reading.current.hasSelection) update({ hasSelection });
    }
    document.addEventListener('selectionchange', onSelect);
    return () => document.removeEventListener('selectionchange', onSelect);
  });
  function onScroll({
    currentTarget: { scrollHeight, scrollTop, clientHeight },
  }: {
    currentTarget: HTMLElement;
  }): void {
    const isAtEnd = scrollHeight - scrollTop - clientHeight < endMargin;
    const isAbove = !isAtEnd && (reading.current.isAbove || scrollTop < reading.current.top);
    reading.current.top = scrollTop;
    if (isAbove !== reading.current.isAbove) update({ isAbove });
  }
  function resume(): void {
    getSelection()?.removeAllRanges();
    update({ isAbove: false, hasSelection: false });
  }
  return (
    <div>
      {rows.length > maxRows && <More summary="Earlier output" text={rows.slice(0, -maxRows).join('\n')} />}
      <section
        class="output-end"
        aria-label={`Output of ${line}`}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it.
        tabIndex={0}
        ref={box}
        onScroll={onScroll}
      >
        <ToolRows rows={rows.slice(-maxRows)} />
      </section>
      {shown !== text && (
        <div class="more">
          <span class="muted">The output is paused while you read.</span>
          <button type="button" onClick={resume}>
            Show new output
          </button>
        </div>
      )}
      {diff.length > 0 && <More summary="Planned changes" text={diff.join('')} />}
    </div>
  );
}

const More = ({ summary, text }: { summary: string; text: string }): VNode => (
  <Folded summary={summary}>
    <ToolText text={text} />
  </Folded>
);
