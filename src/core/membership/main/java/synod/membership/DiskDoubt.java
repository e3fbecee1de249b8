package synod.membership;

/**
 * Why a node's disk may lack votes that the node has cast. {@link CopyCheck} decides when a doubt
 * ends. The order is part of the wire format.
 */
public enum DiskDoubt {
  NONE,
  /** The process is new, and an older image of a disk looks like the disk itself. */
  RESTARTED,
  /** The files are copies of the files that the node has written. */
  COPIED
}
