-- See migration 19. The relay asks again after a crash, so the commit need not wait for the disk or a standby.
SELECT after, until, set_config('synchronous_commit', 'off', true) FROM malote.request_notifications()
