"""A FUSE drive with no more than `cp` needs. Usage: bare_drive.py FOLDER MOUNT_POINT

It has no size, links, permissions, times or syncs, and a file can be written only once.
"""

import errno
import os
import sys

try:
    from fusepy import FUSE, FuseOSError, Operations  # Debian's name
except ImportError:
    from fuse import FUSE, FuseOSError, Operations

FOLDER, MOUNT_POINT = sys.argv[1:]


class BareDrive(Operations):
    def __call__(self, operation, path, *arguments):
        return super().__call__(operation, FOLDER + path, *arguments)

    def refuse(self, *_):
        raise FuseOSError(errno.EOPNOTSUPP)

    chmod = fsync = fsyncdir = link = symlink = truncate = utimens = refuse

    mkdir = staticmethod(os.mkdir)
    rmdir = staticmethod(os.rmdir)
    unlink = staticmethod(os.unlink)

    def getattr(self, path, _handle=None):
        found = os.lstat(path)
        return {name: getattr(found, name) for name in ("st_mode", "st_nlink", "st_size")}

    def readdir(self, path, _handle):
        return [".", "..", *os.listdir(path)]

    def rename(self, path, new):
        os.rename(path, FOLDER + new)

    def create(self, path, mode):
        return os.open(path, os.O_RDWR | os.O_CREAT, mode)

    def open(self, path, flags):
        if flags & os.O_ACCMODE != os.O_RDONLY:
            raise FuseOSError(errno.EPERM)
        return os.open(path, flags)

    def read(self, _path, length, offset, handle):
        return os.pread(handle, length, offset)

    def write(self, _path, data, offset, handle):
        return os.pwrite(handle, data, offset)

    def release(self, _path, handle):
        os.close(handle)


FUSE(BareDrive(), MOUNT_POINT, foreground=True)
