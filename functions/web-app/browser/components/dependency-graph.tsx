import { Graph, layout } from '@dagrejs/dagre';
import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { directEdges, nearestLines } from '../../model/graph.ts';
import type { LineView } from '../../model/views.ts';
import { withParam } from '../lib/router.ts';
import { Panel } from './layout.tsx';
import { count, Status } from './text.tsx';

const maxNodes = 60;
const size = { width: 244, height: 62 };

interface Point {
  readonly x: number;
  readonly y: number;
}

export function DependencyGraph({ lines, selected }: { lines: readonly LineView[]; selected: string }): VNode {
  const shown = nearestLines(lines, selected, maxNodes);
  const graph = useMemo(() => arrange(shown), [JSON.stringify(shown.map(({ line, needs }) => [line, needs]))]);
  const [zoom, setZoom] = useState(1);
  const viewport = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const { x, y } = graph.node(nodeId(selected));
    const element = viewport.current;
    element?.scrollTo(x * zoom - element.clientWidth / 2, y * zoom - element.clientHeight / 2);
  }, [selected, zoom]);
  const controls = (
    <div class="inline">
      {shown.length < lines.length && (
        <span class="muted">
          The {shown.length} nearest to {selected}, of {count(lines.length, 'line')}
        </span>
      )}
      <button type="button" aria-label="Zoom out" onClick={() => setZoom(Math.max(0.4, zoom - 0.2))}>
        −
      </button>
      <button type="button" aria-label="Zoom in" onClick={() => setZoom(Math.min(1.4, zoom + 0.2))}>
        +
      </button>
    </div>
  );
  return (
    <Panel title="Dependency graph" action={controls}>
      <div class="graph" ref={viewport}>
        <div style={{ zoom }}>
          <Edges graph={graph} selected={nodeId(selected)} />
          {shown.map((line) => (
            <Node
              key={line.line}
              line={line}
              center={graph.node(nodeId(line.line))}
              isSelected={line.line === selected}
            />
          ))}
        </div>
      </div>
    </Panel>
  );
}

/** dagre keeps nodes in plain objects, where a line named `constructor` would collide. */
const nodeId = (line: string): string => `line:${line}`;

function arrange(lines: readonly LineView[]): Graph {
  const graph = new Graph().setGraph({ rankdir: 'LR', nodesep: 16, ranksep: 64, marginx: 24, marginy: 24 });
  for (const { line } of lines) graph.setNode(nodeId(line), { ...size });
  for (const [from, to] of directEdges(lines)) graph.setEdge(nodeId(from), nodeId(to), {});
  layout(graph);
  return graph;
}

type NodeProps = { line: LineView; center: Point; isSelected: boolean };

const Node = ({ line: { line, type, badge }, center: { x, y }, isSelected }: NodeProps): VNode => (
  <a
    class={`node ${badge.tone}`}
    href={withParam('line', line)}
    title={`${line} (${type})`}
    aria-current={isSelected}
    style={{ left: `${x}px`, top: `${y}px`, width: `${size.width}px`, height: `${size.height}px` }}
  >
    <strong>{line}</strong>
    <span class="muted">{type}</span>
    <Status badge={badge} />
  </a>
);

const Edges = ({ graph, selected }: { graph: Graph; selected: string }): VNode => (
  <svg width={graph.graph().width} height={graph.graph().height} aria-hidden="true">
    {graph.edges().map(({ v, w }) => (
      <path
        key={`${v} ${w}`}
        class={v === selected || w === selected ? 'selected' : ''}
        d={edgePath(graph.node(v), graph.edge(v, w).points, graph.node(w))}
      />
    ))}
  </svg>
);

/** Curves between columns, runs straight through the gap that dagre left in each column it crosses, and ends in an arrowhead. */
function edgePath(from: Point, route: readonly Point[], to: Point): string {
  const half = size.width / 2;
  const columns = [from, ...route.slice(1, -1).filter((_, at) => at % 2 === 1), to];
  const segments = columns.slice(1).map(({ x, y }, at) => {
    const previous = columns[at] ?? from;
    const middle = (previous.x + x) / 2;
    return `H${previous.x + half} C${middle},${previous.y} ${middle},${y} ${x - half - 8},${y}`;
  });
  return `M${from.x},${from.y} ${segments.join(' ')} h6 m-5,-4 l5,4 l-5,4`;
}
