import { describe } from 'vitest';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { playStories } from './play.ts';

describe.skipIf(!hasCluster()).concurrent('with a cluster', () => playStories('a cluster'));
