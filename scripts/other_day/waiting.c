/* Waits past libfaketime. Inside its epoll_wait a signal handler gets the true time, so PostgreSQL
   would never find a timeout due. */
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

int epoll_wait(int descriptor, struct epoll_event *events, int most, int timeout) {
    return syscall(SYS_epoll_pwait, descriptor, events, most, timeout, NULL, 0);
}
