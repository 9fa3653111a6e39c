// LeaseGuard and quorum reads in one protocol, for reads.yml. Each has an option that turns it off.
import { combine } from "splitbrain";
import leaseguard from "./leaseguard.ts";
import quorumReads from "./quorum-reads.ts";

export default combine(leaseguard, quorumReads);
