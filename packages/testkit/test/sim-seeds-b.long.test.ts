import { testSeeds } from './sim-seeds.ts';

testSeeds(41, 80);
