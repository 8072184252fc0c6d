import { testScenarios } from '../run-files.ts';
import { quickGroups } from './list.ts';

testScenarios(quickGroups.approvals);
